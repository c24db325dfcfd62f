const kafkajs = require('kafkajs')

const { expect, test } = globalThis

test('produces and consumes', async () => {
  const kafka = new kafkajs.Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0 })
  const topic = `in-jest-${process.pid}`
  const producer = kafka.producer({ idempotent: true })
  await producer.connect()
  const messages = [{ key: 'a', value: Buffer.from('order'), headers: { source: Buffer.from('shop') } }]
  await producer.send({ topic, messages, compression: kafkajs.CompressionTypes.GZIP })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: topic, maxWaitTimeInMs: 100 })
  await consumer.subscribe({ topic, fromBeginning: true })
  const { message } = await new Promise((resolve) => consumer.run({ eachMessage: async (payload) => resolve(payload) }))
  await consumer.disconnect()
  expect([`${message.value}`, `${message.headers.source}`]).toEqual(['order', 'shop'])
}, 60_000)

test('lets a test replace the class', () => {
  const spy = jest.spyOn(kafkajs, 'Kafka').mockImplementation(() => ({ isFake: true }))
  expect(new (require('kafkajs').Kafka)({})).toEqual({ isFake: true })
  spy.mockRestore()
})

test('can be mocked automatically', () => {
  const { Kafka } = jest.createMockFromModule('kafkajs')
  expect(jest.isMockFunction(new Kafka({}).admin)).toBe(true)
})

test('names the cause of a failed connection, although Node creates it outside the sandbox', async () => {
  // biome-ignore lint/style/useNodejsImportProtocol: jest 26 does not know the prefix
  const server = require('net').createServer()
  await new Promise((resolve) => server.listen(0, '127.0.0.1', resolve))
  const brokers = [`127.0.0.1:${server.address().port}`]
  await new Promise((resolve) => server.close(resolve))
  const admin = new kafkajs.Kafka({ brokers, logLevel: 0, retry: { retries: 0 } }).admin()
  await expect(admin.connect()).rejects.toThrow('Connection error: connect ECONNREFUSED')
})
