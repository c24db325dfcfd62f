// Create a topic, write to it, read it back. Run `npm start` and `npm run setup` in the root, then:
//   node examples/first-minute/first-minute.mjs [host:port]
import { connect, keyAsString, succeeded, valueAsString } from '@ottla/client'

const client = await connect({ bootstrapServers: process.argv[2] ?? '127.0.0.1:9092', defaults: 'safe-v2' })
const topic = `first-minute-${Date.now()}`

succeeded(await client.admin.topics.create([{ name: topic, partitions: 2 }]))
await client.produce(
  topic,
  ['ada', 'grace', 'ada', 'edsger'].map((key, number) => ({ key, value: JSON.stringify({ number }) })),
)

for (const partition of [0, 1]) {
  for await (const record of client.read({ topic, partition, from: 'earliest', until: 'end' })) {
    console.log(`${partition}/${record.offset}: ${keyAsString(record)} ${valueAsString(record)}`)
  }
}
await client.close()
