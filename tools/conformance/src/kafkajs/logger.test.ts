// @module-tag conformance
import * as ours from '@ottla/client/kafkajs'
import kafkajs from 'kafkajs'
import { expect, it } from 'vitest'

type Library = Pick<typeof ours, 'Kafka'>

/** Returns the entries that a log creator receives, without timestamps. */
function entriesOf({ Kafka }: Library): unknown[] {
  const entries: unknown[] = []
  const logCreator: ours.logCreator = (level) => {
    entries.push(`made for ${level}`)
    return ({ log: { timestamp, ...log }, ...entry }) => {
      expect(new Date(timestamp).toISOString()).toBe(timestamp)
      entries.push({ ...entry, log })
    }
  }
  const logger = new Kafka({ brokers: ['nowhere:1'], logLevel: ours.logLevel.WARN, logCreator }).logger()
  const [quiet, loud] = [logger.namespace('Quiet'), logger.namespace('Loud', ours.logLevel.DEBUG)]
  for (const one of [logger, quiet, loud]) {
    one.error('error', { topic: 't' })
    one.warn('warning')
    one.info('information')
    one.debug('detail')
  }
  logger.setLogLevel(ours.logLevel.INFO)
  quiet.info('information')
  quiet.debug('detail')
  return entries
}

it('logs the same entries at the same levels as KafkaJS', () => {
  const entries = entriesOf(ours)
  expect(entries).toEqual(entriesOf(kafkajs as unknown as Library))
  expect(entries).toHaveLength(1 + 2 + 2 + 4 + 1)
})
