// @module-tag conformance
import { createRequire } from 'node:module'
import ours from '@ottla/kafkajs'
import { errorCodes } from '@ottla/kafkajs/src/protocol/error'
import kafkajs from 'kafkajs'
import { expect, it } from 'vitest'

const valuesOf = (from: object) => Object.entries(from).sort(([left], [right]) => (left < right ? -1 : 1))

it('has all exports of KafkaJS, with the same constants', () => {
  const missing = Object.keys(kafkajs).filter((name) => !(name in ours))
  expect(missing).toEqual([])
  for (const [name, value] of valuesOf(kafkajs)) {
    const own = (ours as Record<string, unknown>)[name]
    expect(typeof own, name).toBe(typeof value)
    if (typeof value === 'object') expect(Object.keys(own as object), name).toEqual(Object.keys(value))
  }
  for (const name of ['logLevel', 'CompressionTypes', 'AclOperationTypes', 'ConfigSource'] as const) {
    expect(ours[name], name).toEqual((kafkajs as unknown as Record<string, unknown>)[name])
  }
})

const require = createRequire(import.meta.url)

it.each([
  'src/errors',
  'src/errors.js',
  'src/protocol/error',
  'src/loggers',
  'src/consumer/assignerProtocol',
  'src/consumer/assigners',
  'src/producer/partitioners/index.js',
])('has all exports of kafkajs/%s', async (path) => {
  const { default: whole, ...named } = await import(/* @vite-ignore */ `@ottla/kafkajs/${path}`)
  const names = Object.keys(require(`kafkajs/${path}`)).sort()
  expect([Object.keys(named).sort(), Object.keys(whole).sort()]).toEqual([names, names])
})

it("has KafkaJS's name, message and retriability for each error code", () => {
  const theirs = require('kafkajs/src/protocol/error').errorCodes as Record<string, unknown>[]
  expect(errorCodes).toEqual(theirs.map(({ helpUrl: _, ...error }) => error))
})

it('reports a 2.x version, for libraries that check the KafkaJS version', () => {
  expect(require('@ottla/kafkajs/package.json').version).toMatch(/^2\./)
})

it('creates errors with the same shape as those of KafkaJS', () => {
  const cause = Object.assign(new Error('the cause'), { type: 'X', code: 7, retriable: true })
  const metadata = {
    topic: 't',
    partition: 1,
    broker: 'h:1',
    host: 'h',
    port: 1,
    code: 'ECONNRESET',
    memberId: 'm',
    apiKey: 1,
    apiName: 'Fetch',
    retryCount: 3,
    retryTime: 100,
    correlationId: 5,
    createdAt: 1,
    sentAt: 2,
    pendingDuration: 1,
    partitions: [{ partition: 0, offset: '1', error: { retriable: false } }],
    unknownPartitions: [],
    retriable: true,
  }
  const names = Object.keys(kafkajs).filter((name) => name.startsWith('KafkaJS'))
  expect(names.length).toBeGreaterThan(25)
  for (const name of names) {
    const make = (from: object) => {
      const Class = (from as Record<string, new (...of: unknown[]) => Error>)[name]!
      const error = name === 'KafkaJSDeleteTopicRecordsError' ? new Class(metadata) : new Class(cause, metadata)
      const {
        stack: _,
        helpUrl: __,
        cause: ___,
        message,
        ...fields
      } = { ...error, message: error.message } as Error & { helpUrl?: string }
      // Ignore fields that KafkaJS sets to undefined.
      const defined = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined))
      return { ...defined, message, chain: chainOf(error) }
    }
    expect(make(ours), name).toEqual(make(kafkajs))
  }
})

/** Returns the class names in an error's prototype chain. */
function chainOf(error: object): string[] {
  const prototype = Object.getPrototypeOf(error) as object | null
  return prototype === null ? [] : [prototype.constructor.name, ...chainOf(prototype)]
}
