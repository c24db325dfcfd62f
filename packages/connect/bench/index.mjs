/** Measures records per second on one core for JsonConverter and the Cast transform. */
import { converters, findPlugin, schemas, transformations } from '@ottla/connect'

const schema = schemas.struct(
  {
    id: schemas.int64(),
    customer: schemas.string(),
    city: schemas.string({ optional: true }),
    amount: schemas.float64(),
    count: schemas.int32(),
    isPaid: schemas.boolean(),
    created: schemas.timestamp(),
    tags: schemas.array(schemas.string()),
  },
  { name: 'com.example.Order' },
)
const values = Array.from({ length: 1000 }, (_, index) => ({
  id: 1_000_000 + index,
  customer: `customer ${index}`,
  city: index % 3 === 0 ? null : 'Zürich',
  amount: index * 1.25,
  count: index % 7,
  isPaid: index % 2 === 0,
  created: new Date(1_700_000_000_000 + index),
  tags: ['a', 'b'],
}))
const json = findPlugin(converters, 'JsonConverter').create({})
const plainJson = findPlugin(converters, 'JsonConverter').create({ 'schemas.enable': 'false' })
const written = values.map((value) => json.fromConnectData('orders', schema, value))
const writtenPlain = values.map((value) => plainJson.fromConnectData('orders', schema, value))
const cast = findPlugin(transformations, 'Cast$Value').create({ spec: 'id:string' })
const records = values.map((value) => ({ topic: 'orders', headers: [], valueSchema: schema, value }))

const jobs = {
  'JsonConverter with schemas, values to bytes': (index) => json.fromConnectData('orders', schema, values[index]),
  'JsonConverter with schemas, bytes to values': (index) => json.toConnectData('orders', written[index]),
  'JsonConverter without schemas, bytes to values': (index) => plainJson.toConnectData('orders', writtenPlain[index]),
  'Cast of one field': (index) => cast.apply(records[index]),
}

for (const [name, job] of Object.entries(jobs)) {
  for (let round = 0; round < 50; round++) for (let index = 0; index < values.length; index++) job(index)
  const startedAt = process.cpuUsage().user
  let count = 0
  while (process.cpuUsage().user - startedAt < 1_000_000) {
    for (let index = 0; index < values.length; index++) job(index)
    count += values.length
  }
  console.log(
    `${name.padEnd(50)}${Math.round((count * 1e6) / (process.cpuUsage().user - startedAt)).toLocaleString('en')} records/s`,
  )
}
