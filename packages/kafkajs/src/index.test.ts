import { Kafka as ClientKafka } from '@ottla/client/kafkajs'
import { expect, it } from 'vitest'
import kafkajs, { Kafka, logLevel } from './index.ts'

it('supports both default and named imports', () => {
  expect(kafkajs.Kafka).toBe(Kafka)
  expect(kafkajs.logLevel).toBe(logLevel)
})

it("counts the client's instances as its own, but not as those of a subclass", () => {
  class Subclass extends Kafka {}
  const config = { brokers: [] }
  expect([new ClientKafka(config) instanceof Kafka, new Kafka(config) instanceof ClientKafka]).toEqual([true, true])
  expect([new Kafka(config) instanceof Subclass, new Subclass(config) instanceof Subclass]).toEqual([false, true])
})

it('works through a proxy', () => {
  expect(new Proxy(new Kafka({ brokers: [] }), {}).producer().isIdempotent()).toBe(false)
})

it('has the constructor that New Relic looks for, and keeps its own name', () => {
  expect([String(Kafka), Kafka.name]).toEqual([expect.stringMatching(/^class Client .*constructor\(/s), 'Kafka'])
})
