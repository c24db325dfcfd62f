import { bootstrapRecords, MetadataError, type MetadataRecord, metadataRecord } from '@ottla/metadata'
import { encodeCheckpoint } from '@ottla/metadata/log'
import { describe, expect, it } from 'vitest'
import { featureRecords, summary, TestState, testConfig } from '../testing/test-state.ts'
import { activate, checkFeatures, firstRecords } from './activation.ts'

const beginningAt = (level: number) =>
  firstRecords(encodeCheckpoint(bootstrapRecords(new Map([['metadata.version', level]])), 1))

describe('activate', () => {
  it('bootstraps a cluster at the newest feature levels', () => {
    const state = new TestState([], testConfig({ 'min.insync.replicas': '2' }))
    const facts = { hasOpenTransaction: false, bootstrap: firstRecords(undefined) }
    expect(summary(activate(state, facts).records)).toEqual([
      { kind: 'beginTransaction', name: 'Bootstrap records' },
      { kind: 'featureLevel', name: 'metadata.version', featureLevel: 33 },
      { kind: 'featureLevel', name: 'eligible.leader.replicas.version', featureLevel: 1 },
      { kind: 'featureLevel', name: 'transaction.version', featureLevel: 2 },
      { kind: 'featureLevel', name: 'share.version', featureLevel: 2 },
      { kind: 'featureLevel', name: 'group.version', featureLevel: 1 },
      { kind: 'featureLevel', name: 'streams.version', featureLevel: 1 },
      { kind: 'config', resourceType: 4, name: 'min.insync.replicas', value: '2' },
      { kind: 'endTransaction' },
    ])
  })

  it.each([0, 1, 80])('explains how to fix a bootstrap.checkpoint that is truncated to %i bytes', (length) => {
    const whole = encodeCheckpoint(bootstrapRecords(new Map([['metadata.version', 21]])), 1)
    expect(() => firstRecords(whole.slice(0, length))).toThrow(/bootstrap.checkpoint, .* remove it and format it again/)
  })

  it('bootstraps from the records in bootstrap.checkpoint', () => {
    const facts = { hasOpenTransaction: false, bootstrap: beginningAt(21) }
    expect(summary(activate(new TestState([]), facts).records)).toEqual([
      { kind: 'beginTransaction', name: 'Bootstrap records' },
      { kind: 'featureLevel', name: 'metadata.version', featureLevel: 21 },
      { kind: 'endTransaction' },
    ])
  })

  it('uses no metadata transaction if the metadata version does not support them', () => {
    const facts = { hasOpenTransaction: false, bootstrap: beginningAt(7) }
    expect(activate(new TestState([]), facts).records).toHaveLength(1)
  })

  it('writes nothing if the log is already bootstrapped', () => {
    const facts = { hasOpenTransaction: false, bootstrap: undefined }
    expect(activate(new TestState(featureRecords()), facts).records).toEqual([])
  })

  it('aborts a transaction that the previous controller left open, including the bootstrap transaction', () => {
    const begun = { hasOpenTransaction: true, bootstrap: undefined }
    expect(activate(new TestState(featureRecords()), begun).records.map(({ kind }) => kind)).toEqual([
      'abortTransaction',
    ])
    const anew = { hasOpenTransaction: true, bootstrap: firstRecords(undefined) }
    const kinds = activate(new TestState([]), anew).records.map(({ kind }) => kind)
    expect(kinds.slice(0, 2)).toEqual(['abortTransaction', 'beginTransaction'])
  })
})

describe('checkFeatures', () => {
  it.each([
    ['nope.version', 1],
    ['metadata.version', 34],
    ['metadata.version', 6],
    ['transaction.version', 3],
  ])('rejects %s at level %s and names the feature', (name, level) => {
    const features = new Map([['metadata.version', 30]]).set(name, level)
    expect(() => checkFeatures(features)).toThrow(MetadataError)
    expect(() => checkFeatures(features)).toThrow(name)
  })

  it('accepts the features that Kafka finalizes', () => {
    checkFeatures(new Map(Object.entries({ 'metadata.version': 30, 'transaction.version': 2, 'streams.version': 1 })))
  })

  it('rejects a log or a bootstrap checkpoint without metadata.version', () => {
    expect(() => checkFeatures(new Map())).toThrow('has no metadata.version')
    expect(() => firstRecords(encodeCheckpoint([], 1))).toThrow('has no metadata.version')
  })
})

// Each step is a start with a value in the file, with or without the setting, or a change by an operator.
it.each([
  ['plain 1, plain 2', 1],
  ['plain 1, follow 2', 2],
  ['follow 1, follow 2', 2],
  ['follow 2, follow 1', 1],
  ['plain 2, set 3, follow 2', 3],
  ['follow 2, set 1, follow 2', 1],
])('after the steps "%s", min.insync.replicas is %i', (steps, expected) => {
  let log: MetadataRecord[] = []
  for (const [kind, value = ''] of steps.split(', ').map((step) => step.split(' '))) {
    const name = 'min.insync.replicas'
    const state = new TestState(log, testConfig({ [name]: value, [`${name}.follow.file`]: String(kind === 'follow') }))
    const { records } = activate(state, { hasOpenTransaction: false, bootstrap: firstRecords(undefined) })
    log = log.concat(kind === 'set' ? metadataRecord('config', 0, { resourceType: 4, name, value }) : records)
  }
  expect(new TestState(log).config.minInsyncReplicas).toBe(expected)
})
