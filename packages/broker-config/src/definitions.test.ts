import { camelCase } from '@ottla/platform/config'
import { describe, expect, it } from 'vitest'
import {
  brokerDefinition,
  brokerSettingOf,
  brokerSubjects,
  clientMetricsDefinition,
  groupDefinition,
  topicDefinition,
} from './definitions.ts'

const definitions = { brokerDefinition, topicDefinition, groupDefinition, clientMetricsDefinition }
const all = Object.values(definitions).flatMap(({ settings }) => [...settings])

describe('the settings tables', () => {
  it('contain the settings of Kafka 4.4.0, those only in 3.9.1, and those added by Ottla', () => {
    expect(brokerDefinition.settings.size).toBe(501)
    expect(topicDefinition.settings.size).toBe(47)
    expect(groupDefinition.settings.size).toBe(31)
  })

  it('list each broker setting under exactly one subject', () => {
    const names = Object.values(brokerSubjects).flatMap((settings) => Object.keys(settings))
    expect(new Set(names).size).toBe(names.length)
    expect(new Set(names)).toEqual(new Set(brokerDefinition.settings.keys()))
  })

  it.each(all)('%s has a valid default and a description', (_name, { type, text }) => {
    expect(text).toMatch(/^[A-Z].*\.$/)
    if (typeof type.defaultText === 'string') expect(type.parse(type.defaultText)).toHaveProperty('value')
  })

  it('map no two settings to the same field', () => {
    for (const { settings } of Object.values(definitions)) {
      const fields = Array.from(settings.keys(), camelCase)
      expect(new Set(fields).size).toBe(fields.length)
    }
  })

  it('name as synonyms only broker settings with the same type and default', () => {
    for (const [name, { synonym, type }] of [...topicDefinition.settings, ...groupDefinition.settings]) {
      if (synonym === undefined) continue
      const broker = brokerDefinition.settings.get(synonym)
      // As in Kafka, a group chooses one of the broker's assignors.
      expect(broker?.type.type, name).toBe(name === 'streams.assignor.name' ? 'list' : type.type)
      if (broker?.type.defaultText !== null) expect(broker?.type.defaultText, name).toBe(type.defaultText)
    }
  })
})

describe('brokerSettingOf', () => {
  it.each([
    ['max.connections', 'max.connections'],
    ['listener.name.internal.max.connections', 'max.connections'],
    ['listener.name.internal.plain.sasl.jaas.config', 'sasl.jaas.config'],
    ['listener.name.internal.custom', undefined],
    ['max.connection', undefined],
  ])('resolves %s to %s', (name, baseName) => {
    expect(brokerSettingOf(name)?.baseName).toBe(baseName)
  })
})
