import { type ConfigDef, parseConfig } from '../config/config-def.ts'
import { JavaPattern } from '../java-formats.ts'
import type { Plugin, Predicate } from '../plugin.ts'

const nameOf = (name: string) => `org.apache.kafka.connect.transforms.predicates.${name}`

const headerSettings = {
  name: {
    type: 'STRING',
    importance: 'MEDIUM',
    doc: 'The name of the header.',
    check: (name: string) => (name === '' ? 'it cannot be empty' : undefined),
  },
} as const satisfies ConfigDef

const topicSettings = {
  pattern: {
    type: 'STRING',
    importance: 'MEDIUM',
    doc: 'The Java regular expression that the whole topic name must match.',
    check: (pattern: string) => {
      try {
        new JavaPattern(pattern)
        return undefined
      } catch (error) {
        return (error as Error).message
      }
    },
  },
} as const satisfies ConfigDef

const all: readonly Plugin<Predicate>[] = [
  {
    className: nameOf('HasHeaderKey'),
    config: headerSettings,
    create: (properties) => {
      const { name } = parseConfig(headerSettings, properties)
      return { test: ({ headers }) => headers.some(({ key }) => key === name) }
    },
  },
  {
    className: nameOf('RecordIsTombstone'),
    config: {},
    create: () => ({ test: ({ value }) => value === null }),
  },
  {
    className: nameOf('TopicNameMatches'),
    config: topicSettings,
    create: (properties) => {
      const pattern = new JavaPattern(parseConfig(topicSettings, properties).pattern)
      return { test: ({ topic }) => pattern.matches(topic) }
    },
  },
]

/** All built-in predicates, keyed by Java class name. */
export const predicates: ReadonlyMap<string, Plugin<Predicate>> = new Map(all.map((each) => [each.className, each]))
