const assert = require('node:assert/strict')
const { startPlatform } = require('@ottla/testing')

async function main() {
  const kafka = await startPlatform({ registry: true, connect: true, sql: true, tls: true })
  await kafka.topic('zipped', { settings: { 'compression.type': 'zstd' } }).produce('a')
  await kafka.topic('zipped').expectRecords(['a'])
  await kafka.sql.execute("CREATE STREAM a (id INT) WITH (kafka_topic='a', partitions=1, value_format='AVRO');")
  await kafka.sql.execute('INSERT INTO a VALUES (7);')
  assert.deepEqual(await kafka.sql.query('SELECT * FROM a EMIT CHANGES LIMIT 1;'), [{ ID: 7 }])
  await kafka.close()
  console.log('done')
}

main()
