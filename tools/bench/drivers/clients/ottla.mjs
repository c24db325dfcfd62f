import { connect } from '@ottla/client'

export async function open({ bootstrap, topic, releases = true }) {
  const client = await connect({ bootstrapServers: bootstrap })
  const producer = client.producer({ lingerMs: 0 })
  return {
    send: (messages) => producer.send(topic, messages),
    async consume(isEnough) {
      const consumer = client.consumer({
        groupId: `bench-${process.pid}`,
        topics: [topic],
        autoOffsetReset: 'earliest',
      })
      for await (const batch of consumer.batches()) {
        let count = 0
        for (const { value } of batch) if (value.length > 0) count += 1
        if (releases) batch.release()
        if (isEnough(count)) break
      }
    },
    close: () => client.close(),
  }
}
