import type { TopicToCreate } from '@ottla/client'
import { splitList } from '@ottla/platform'
import { positiveOrDefault } from '../../config/checks.ts'
import { type Properties, parseConfig } from '../../config/config-def.ts'
import { withPrefix } from '../../config/properties.ts'
import { JavaPattern } from '../../java-formats.ts'
import { required } from '../../settings/setting.ts'

const count = required('INT', 'The partition count or replication factor of a new topic.', { check: positiveOrDefault })

/**
 * Returns a function that computes the settings of a source's new topics (KIP-158), or undefined if the broker creates
 * them. Throws a ConfigError for invalid settings.
 */
export function topicCreation(connector: Properties): ((name: string) => TopicToCreate) | undefined {
  const { groups: groupNames, ...rules } = withPrefix(connector, 'topic.creation.')
  const names = splitList(groupNames).filter((name) => name !== 'default')
  if (names.length === 0 && Object.keys(withPrefix(rules, 'default.')).length === 0) return undefined
  const fallback = groupOf(connector, 'default')
  const groups = names.map((name) => groupOf(connector, name))
  return (name) => ({ name, ...(groups.find((group) => group.matches(name)) ?? fallback).topic })
}

function groupOf(connector: Properties, group: string) {
  const prefix = `topic.creation.${group}.`
  const {
    include,
    exclude,
    partitions: _partitions,
    'replication.factor': _replicas,
    ...configs
  } = withPrefix(connector, prefix)
  const countOf = (suffix: string): number => {
    const name = connector[prefix + suffix] === undefined ? `topic.creation.default.${suffix}` : prefix + suffix
    return parseConfig({ [name]: count }, connector)[name]!
  }
  const isIncluded = matcherOf(include)
  const isExcluded = matcherOf(exclude)
  return {
    matches: (name: string) => isIncluded(name) && !isExcluded(name),
    topic: { partitions: countOf('partitions'), replicationFactor: countOf('replication.factor'), configs },
  }
}

function matcherOf(list: string | undefined): (name: string) => boolean {
  const patterns = splitList(list).map((pattern) => new JavaPattern(pattern))
  return (name) => patterns.some((pattern) => pattern.matches(name))
}
