const assert = require('node:assert/strict')
const { createRequire } = require('node:module')
const { ClientError, connect, json, KafkaError, PartialSendError, string, topic } = require('@ottla/client')
const { startBroker } = require('@ottla/testing')
const { Kafka, KafkaJSError } = require('kafkajs')

/** Checks every exported error of the project's client against the copy inside another package. */
function compareErrors(entry, outerPackage) {
  const [own, other] = [require, createRequire(require.resolve(outerPackage))].map((load) => load(entry))
  const names = Object.keys(own).filter((name) => own[name]?.prototype instanceof Error)
  assert.ok(names.length > 0)
  for (const name of names) {
    assert.notEqual(own[name], other[name])
    for (const base of names) {
      const isExpected = own[base] === own[name] || own[base].isPrototypeOf(own[name])
      assert.equal(Object.create(other[name].prototype) instanceof own[base], isExpected, `${name} is a ${base}`)
    }
  }
}

async function main() {
  compareErrors('@ottla/client', '@ottla/testing')
  compareErrors('@ottla/client/kafkajs', 'kafkajs')
  class OwnError extends ClientError {}
  for (const value of [null, 1, new Error(), Object.create(ClientError.prototype)]) {
    assert.ok(!(value instanceof OwnError || value instanceof PartialSendError))
  }

  const kafka = await startBroker()
  await assert.rejects(kafka.topic('no spaces').create(), KafkaError)
  await assert.rejects(kafka.topic('orders').produce({ value: 'a', partition: 9 }), ClientError)

  const orders = topic('orders', { key: string(), value: json() })
  const client = await connect({ bootstrapServers: kafka.brokers })
  await client.producer().send(orders, { key: 'ann', value: { total: 7 } })
  await client.close()
  const producer = new Kafka({ brokers: kafka.brokers, logLevel: 0 }).producer()
  await assert.rejects(producer.send({ topic: 'orders', messages: [{ value: '' }] }), KafkaJSError)
  await producer.connect()
  await producer.send({ topic: 'orders', messages: [{ key: 'bob', value: '{"total":8}' }] })
  await producer.disconnect()
  await kafka.topic(orders).expectRecords([{ value: { total: 7 } }, { value: { total: 8 } }])
  await kafka.close()
  console.log('done')
}

main()
