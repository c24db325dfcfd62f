import { connect } from '@ottla/client'

/** Sends with each codec, and closes the client inside a handler and inside a loop. Prints any warning. */
async function main(topic) {
  const logger = { ...console, debug() {}, info() {}, warn: (_fields, message) => console.log(message) }
  for (const way of ['run', 'loop']) {
    const client = await connect({ bootstrapServers: process.env.KAFKA_BROKERS, logger })
    const records = Array.from({ length: 50 }, () => ({ value: 'order '.repeat(200) }))
    for (const compression of ['none', 'gzip', 'snappy', 'lz4']) await client.produce(topic, records, { compression })
    const consumer = client.consumer({ groupId: `${topic}-${way}`, topics: [topic], autoOffsetReset: 'earliest' })
    let count = 0
    const eachRecord = async () => {
      if (++count === 200) await client.close()
    }
    if (way === 'run') await consumer.run({ eachRecord })
    else for await (const _record of consumer) await eachRecord()
    console.log(`${way} ${count}`)
  }
}

void main(process.argv[2])
