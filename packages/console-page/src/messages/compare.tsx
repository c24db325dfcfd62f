import type { Content, Message } from '@ottla/console/api'
import { param, topicHref } from '../address.ts'
import { Difference } from '../parts/code.tsx'
import { hexDump, indentedJson } from '../parts/json-layout.ts'
import { Heading, Loaded, Name, Problem, Section } from '../parts/layout.tsx'
import { useRead } from '../server.ts'
import { isJson } from './detail.tsx'

function textOf(content: Content | null): string {
  if (content === null) return '(null)'
  return isJson(content) ? indentedJson(content.text) : content.format === 'hex' ? hexDump(content.text) : content.text
}

const parts: Readonly<Record<string, (message: Message) => string>> = {
  Key: ({ key }) => textOf(key),
  Value: ({ value }) => textOf(value),
  Headers: ({ headers }) => headers.map(({ key, value }) => `${key}: ${textOf(value)}`).join('\n') || '(none)',
}

function useSide(name: string) {
  const [topic = '', partition, offset] = param(name).split(':')
  const link = (
    <Name of={`${topic}-${partition} at ${offset}`} to={topicHref(topic, { open: `${partition}:${offset}` })} />
  )
  return { link, reading: useRead('message', { topic, partition, offset }, false) }
}

/** A line-by-line diff of two messages from any topics. */
export function Compare() {
  const [a, b] = [useSide('a'), useSide('b')]
  const [before, after] = [a.reading.data, b.reading.data]
  const isCut = [before, after].some((message) => message?.key?.isCut || message?.value?.isCut)
  return (
    <>
      <Heading
        title="Compare messages"
        note={
          <>
            − {a.link} · + {b.link}
          </>
        }
      />
      <Problem text={isCut ? 'Only the beginnings are compared, because a message is large.' : undefined} isMild />
      <Loaded reading={{ data: before && after && { before, after }, error: a.reading.error ?? b.reading.error }}>
        {({ before, after }) =>
          Object.entries(parts).map(([title, text]) => (
            <Section key={title} title={title}>
              <Difference before={text(before)} after={text(after)} />
            </Section>
          ))
        }
      </Loaded>
    </>
  )
}
