const assert = require('node:assert/strict')
const { test } = require('node:test')
// @boundaries-ignore the test installs it
const { KafkaJsInstrumentation } = require('@opentelemetry/instrumentation-kafkajs')
// @boundaries-ignore the test installs it
const { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } = require('@opentelemetry/sdk-trace-node')

const exporter = new InMemorySpanExporter()
new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register()
// It patches the package when that is loaded.
new KafkaJsInstrumentation()
const { Kafka } = require('kafkajs')
// @boundaries-ignore the test installs it
const { Middleware } = require('@moleculer/channels')
// @boundaries-ignore the test installs it
const { ServiceBroker } = require('moleculer')

const brokers = process.env.KAFKA_BROKERS.split(',')

test('the instrumentation creates all spans, in one trace', async () => {
  assert.equal(require('kafkajs/package.json').name, '@ottla/kafkajs')
  const kafka = new Kafka({ brokers })
  const producer = kafka.producer({ transactionalId: 'traced' })
  await producer.connect()
  const transaction = await producer.transaction()
  await transaction.send({ topic: 'traced', messages: [{ value: 'order' }] })
  await transaction.commit()
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'traced' })
  await consumer.connect()
  await consumer.subscribe({ topic: 'traced', fromBeginning: true })
  await new Promise((resolve) => consumer.run({ eachMessage: async () => resolve() }))
  await consumer.disconnect()

  const spans = exporter.getFinishedSpans()
  assert.deepEqual(spans.map(({ name }) => name).sort(), ['process traced', 'send traced', 'transaction'])
  assert.equal(new Set(spans.map((span) => span.spanContext().traceId)).size, 1)
})

test('Moleculer retries a failed message, and then sends it to the dead letter topic', async (context) => {
  const adapter = { type: 'Kafka', options: { kafka: { brokers } } }
  const broker = new ServiceBroker({ logger: false, middlewares: [Middleware({ adapter })] })
  const order = { id: '9007199254740993', total: 19.9 }
  const attempts = []
  const deadLetter = new Promise((resolve) => {
    const fail = async (payload) => {
      attempts.push(payload)
      throw new Error('out of stock')
    }
    const deadLettering = { enabled: true, queueName: 'rejected' }
    const channels = {
      placed: { group: 'stock', fromBeginning: true, maxRetries: 2, deadLettering, handler: fail },
      rejected: { group: 'support', fromBeginning: true, handler: async (payload) => resolve(payload) },
    }
    broker.createService({ name: 'shop', channels })
  })
  await broker.start()
  context.after(() => broker.stop())
  await broker.sendToChannel('placed', order)
  assert.deepEqual(await deadLetter, order)
  assert.deepEqual(attempts, [order, order])
})
