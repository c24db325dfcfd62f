const { Kafka, KafkaJSError } = require('kafkajs')
const { version } = require('kafkajs/package.json')
const { KafkaJSError: deep } = require('kafkajs/src/errors')

const kafka = new Kafka({ brokers: [process.env.BOOTSTRAP_SERVER], logLevel: 0 })

async function main() {
  const producer = kafka.producer()
  await producer.connect()
  await producer.send({ topic: 'greetings', messages: [{ value: 'hello' }] })
  await producer.disconnect()
  const consumer = kafka.consumer({ groupId: 'greeters' })
  await consumer.subscribe({ topics: ['greetings'], fromBeginning: true })
  const text = await new Promise((resolve, reject) => {
    consumer.run({ eachMessage: async ({ message }) => resolve(message.value.toString()) }).catch(reject)
  })
  await consumer.disconnect()
  const imported = await import('kafkajs')
  const isSame = imported.Kafka === Kafka && imported.KafkaJSError === KafkaJSError
  // Test suites stub the exports.
  require('kafkajs').Kafka = 'stub'
  console.log(text, isSame && imported.default.Kafka === 'stub' && deep === KafkaJSError && version.startsWith('2.'))
}

main()
