import { expect, it } from 'vitest'
import kafkajs, { Kafka, logLevel } from './index.ts'

it('supports both default and named imports', () => {
  expect(kafkajs.Kafka).toBe(Kafka)
  expect(kafkajs.logLevel).toBe(logLevel)
})
