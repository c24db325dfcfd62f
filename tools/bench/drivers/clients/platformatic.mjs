import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'

export async function open({ bootstrap, topic }) {
  const file = createRequire(join(process.cwd(), 'package.json')).resolve('@platformatic/kafka')
  const { Producer, Consumer } = await import(pathToFileURL(file).href)
  const common = { clientId: 'bench', bootstrapBrokers: [bootstrap] }
  const producer = new Producer({ ...common, acks: -1 })
  return {
    send: (messages) => producer.send({ messages: messages.map(({ value }) => ({ topic, value })) }),
    async consume(isEnough) {
      const consumer = new Consumer({ ...common, groupId: `bench-${process.pid}` })
      const stream = await consumer.consume({ topics: [topic], mode: 'earliest', autocommit: 5_000 })
      for await (const { value } of stream) if (value.length > 0 && isEnough(1)) break
    },
    close: () => producer.close(),
  }
}
