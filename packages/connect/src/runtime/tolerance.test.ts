import { TransientError } from '@ottla/client'
import { DataError, RetriableError } from '@ottla/connect-data'
import { AssertionError, assert } from '@ottla/platform'
import { RegistryClientError } from '@ottla/serdes'
import { expect, test } from 'vitest'
import { defineSink, defineTransform } from '../define/define.ts'
import { simulateConnect } from '../testing/simulated-connect.ts'

test.each([
  ['all', 'RUNNING', ['a', 'b']],
  ['none', 'FAILED', []],
])('an outage neither skips nor dead-letters records with errors.tolerance=%s', (tolerance, state, expected) =>
  simulateConnect(async ({ client, start, world, values }) => {
    await client.admin.createTopic({ name: 'dead', partitions: 1 })
    await client.produce('in', [{ value: 'a' }, { value: 'b' }])
    const written: unknown[] = []
    let isDown = true
    const sink = defineSink({
      name: 'Collect',
      version: '1',
      settings: {},
      start: () => ({ put: (records) => void written.push(...records.map(({ value }) => value)) }),
    })
    const lookUp = defineTransform({
      name: 'LookUp',
      settings: {},
      create: () => (record) => {
        if (isDown) throw new RetriableError('no schema', { cause: new TransientError('503') })
        return record
      },
    })
    const { herder } = await start('worker', [sink, lookUp])
    await herder.putConnector('s', {
      'connector.class': 'Collect',
      topics: 'in',
      transforms: 'lookUp',
      'transforms.lookUp.type': 'LookUp',
      'errors.tolerance': tolerance,
      'errors.retry.timeout': '0',
      'errors.retry.delay.max.ms': '1000',
      'errors.deadletterqueue.topic.name': 'dead',
    })
    await world.sleep(10_000)
    isDown = false
    await world.sleep(3_000)
    expect([herder.status('s')?.tasks[0]?.state, written, await values('dead')]).toEqual([state, expected, []])
  }),
)

test.each([
  ['all', 'RUNNING', ['b']],
  ['none', 'FAILED', []],
])('KAFKA-18073: errors.tolerance=%s applies when the retries are used up', (tolerance, state, expected) =>
  simulateConnect(async ({ client, start, world }) => {
    await client.produce('in', [{ value: 'a' }, { value: 'b' }])
    const written: unknown[] = []
    const sink = defineSink({
      name: 'Collect',
      version: '1',
      settings: {},
      start: () => ({ put: (records) => void written.push(...records.map(({ value }) => value)) }),
    })
    const busy = defineTransform({
      name: 'Busy',
      settings: {},
      create: () => (record) => {
        if (record.value === 'a') throw new RetriableError('busy')
        return record
      },
    })
    const { herder } = await start('worker', [sink, busy])
    await herder.putConnector('s', {
      'connector.class': 'Collect',
      topics: 'in',
      transforms: 'busy',
      'transforms.busy.type': 'Busy',
      'errors.tolerance': tolerance,
      'errors.retry.timeout': '1000',
    })
    await world.sleep(10_000)
    expect([herder.status('s')?.tasks[0]?.state, written]).toEqual([state, expected])
  }),
)

test.each(['transform', 'put', 'reportError', 'flush'])(
  'a failed assertion in %s fails a tolerant sink, which commits nothing',
  (place) =>
    simulateConnect(async ({ client, start, world, values }) => {
      await client.admin.createTopic({ name: 'dead', partitions: 1 })
      await client.produce('in', [{ value: 'a' }])
      let hasRecords = false
      const sink = defineSink({
        name: 'Buggy',
        version: '1',
        settings: {},
        start: (_settings, context) => ({
          put: async ([record]) => {
            assert(place !== 'put' || !hasRecords, 'bug')
            hasRecords ||= record !== undefined
            if (record && place === 'reportError') await context.reportError(record, new AssertionError('bug'))
          },
          flush: () => assert(place !== 'flush', 'bug'),
        }),
      })
      const check = defineTransform({
        name: 'Check',
        settings: {},
        create: () => (record) => {
          assert(place !== 'transform', 'bug')
          return record
        },
      })
      const { herder } = await start('worker', [sink, check], { 'offset.flush.interval.ms': '3000' })
      await herder.putConnector('s', {
        'connector.class': 'Buggy',
        topics: 'in',
        transforms: 'check',
        'transforms.check.type': 'Check',
        'errors.tolerance': 'all',
        'errors.deadletterqueue.topic.name': 'dead',
      })
      await world.sleep(5_000)
      expect(herder.status('s')?.tasks).toMatchObject([{ state: 'FAILED', trace: expect.stringContaining('bug') }])
      expect([await client.admin.groups.committed('connect-s'), await values('dead')]).toEqual([[], []])
    }),
)

test('shows that a tolerant task skips the records of a schema', () =>
  simulateConnect(async ({ client, start, eventually }) => {
    await client.produce('in', [{ value: 'a' }])
    const sink = defineSink({ name: 'Discard', version: '1', settings: {}, start: () => ({ put: () => {} }) })
    const lookUp = defineTransform({
      name: 'LookUp',
      settings: {},
      create: () => () => {
        throw new DataError('no schema', { cause: new RegistryClientError('not found', { status: 404, code: 40403 }) })
      },
    })
    const { herder } = await start('worker', [sink, lookUp])
    await herder.putConnector('s', {
      'connector.class': 'Discard',
      topics: 'in',
      transforms: 'lookUp',
      'transforms.lookUp.type': 'LookUp',
      'errors.tolerance': 'all',
    })
    await eventually(() =>
      expect(herder.status('s')?.tasks).toMatchObject([{ state: 'RUNNING', trace: expect.stringContaining('40403') }]),
    )
  }))

test('names the setting to lower if a dead letter queue needs more brokers than there are', () =>
  simulateConnect(async ({ start, world }) => {
    const sink = defineSink({ name: 'Discard', version: '1', settings: {}, start: () => ({ put: () => {} }) })
    const { herder } = await start('worker', [sink])
    await herder.putConnector('s', {
      'connector.class': 'Discard',
      topics: 'in',
      'errors.deadletterqueue.topic.name': 'dead',
      'errors.deadletterqueue.topic.replication.factor': '9',
    })
    await world.sleep(5_000)
    expect(herder.status('s')?.tasks[0]?.trace).toContain('lower errors.deadletterqueue.topic.replication.factor')
  }))
