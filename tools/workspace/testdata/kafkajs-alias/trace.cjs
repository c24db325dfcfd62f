/** Produces and consumes under the tracer in its argument, and prints the spans. No tracer reports beyond this process. */
const { randomUUID } = require('node:crypto')
const { once } = require('node:events')
const { createServer } = require('node:http')

const id = randomUUID()
const spans = []

const tracers = {
  async datadog() {
    const agent = createServer((request, response) => request.resume().on('end', () => response.end('{}')))
    await once(agent.listen(0, '127.0.0.1'), 'listening')
    const { port } = agent.address()
    Object.assign(process.env, {
      DD_TRACE_AGENT_URL: `http://127.0.0.1:${port}`,
      DD_DOGSTATSD_HOST: '127.0.0.1',
      DD_DOGSTATSD_PORT: `${port}`,
      DD_TRACE_STARTUP_LOGS: 'false',
      DD_INSTRUMENTATION_TELEMETRY_ENABLED: 'false',
      DD_REMOTE_CONFIGURATION_ENABLED: 'false',
      DD_CRASHTRACKING_ENABLED: 'false',
    })
    // @boundaries-ignore the test installs it
    const tracer = require('dd-trace').init()
    require('node:diagnostics_channel').subscribe('dd-trace:span:finish', (span) => {
      const context = span.context()
      const tags = context.getTags?.() ?? context._tags
      if (!context._name.startsWith('kafka.')) return
      spans.push({ name: `${context._name} ${tags['resource.name']} ${tags['kafka.cluster_id']}`, trace: context.toTraceId() })
    })
    return (work) => tracer.trace('order', (span) => work(span.context().toTraceId()))
  },

  async sentry() {
    // @boundaries-ignore the test installs it
    const Sentry = require('@sentry/node')
    const transport = () => ({ send: async () => ({}), flush: async () => true })
    const client = Sentry.init({ dsn: 'http://key@127.0.0.1:1/1', transport, tracesSampleRate: 1, sendClientReports: false })
    client.on('spanEnd', (span) => {
      const { description, name = description } = Sentry.spanToJSON(span)
      if (name !== 'order') spans.push({ name, trace: span.spanContext().traceId })
    })
    return (work) => Sentry.startSpan({ name: 'order' }, (span) => work(span.spanContext().traceId))
  },
}

async function main() {
  const inSpan = await tracers[process.argv[2]]()
  const { Kafka } = require('kafkajs')
  const kafka = new Kafka({ brokers: process.env.KAFKA_BROKERS.split(','), logLevel: 0, connectionTimeout: 30_000 })
  const topic = `orders-${id}`
  const messages = () => [{ key: 'a', value: 'order' }]
  const producer = kafka.producer()
  const transactional = kafka.producer({ transactionalId: id, idempotent: true })
  await Promise.all([producer.connect(), transactional.connect()])
  const trace = await inSpan(async (trace) => {
    await producer.send({ topic, messages: messages() })
    await producer.sendBatch({ topicMessages: [{ topic, messages: messages() }] })
    const transaction = await transactional.transaction()
    await transaction.send({ topic, messages: messages() })
    await transaction.commit()
    return trace
  })
  const headers = []
  for (const handler of ['eachMessage', 'eachBatch']) {
    const consumer = kafka.consumer({ groupId: `${handler}-${id}`, maxWaitTimeInMs: 100 })
    await consumer.connect()
    await consumer.subscribe({ topic, fromBeginning: true })
    await new Promise((resolve) => {
      const handle = async ({ message, batch }) => {
        for (const one of batch?.messages ?? [message]) {
          headers.push(Object.keys(one.headers).sort().join())
          if (one.offset === '2') resolve()
        }
      }
      consumer.run({ [handler]: handle })
    })
    await consumer.disconnect()
  }
  const described = spans.map((span) => `${span.name.replaceAll(id, 'ID')}, in the trace: ${span.trace === trace}`)
  process.stdout.write(JSON.stringify({ spans: described.sort(), headers }), () => process.exit(0))
}

main()
