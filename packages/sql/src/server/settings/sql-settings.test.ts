import { expect, test } from 'vitest'
import { SqlSettings } from './sql-settings.ts'

const parse = (given: Record<string, string>) => SqlSettings.parse(Object.entries(given))

test("Kafka's settings go to the clients that have them", () => {
  const ignored = ['ksql.unknown.poll.ms', 'consumer.linger.ms', 'producer.poll.ms', 'producer.bootstrap.servers']
  const names = [
    'bootstrap.servers',
    'linger.ms',
    'ksql.streams.producer.acks',
    'fetch.min.bytes',
    'poll.ms',
    'topic.segment.ms',
    'client.tag.zone',
    ...ignored,
  ]
  const settings = SqlSettings.parse(names.map((name) => [name, '1']))
  expect(settings.ignored).toEqual(ignored)
  expect(settings.kafka).toEqual({
    client: { 'bootstrap.servers': '1' },
    producer: { 'linger.ms': '1', acks: '1' },
    consumer: { 'fetch.min.bytes': '1' },
    streams: { 'poll.ms': '1' },
    topic: { 'segment.ms': '1' },
    clientTags: { zone: '1' },
  })
})

test('older names and values are accepted, and no password is shown', () => {
  const settings = parse({
    'max.push.queries': '3',
    'processing.guarantee': ' exactly_once',
    'ksql.connect.url': 'http://ann:secret@localhost',
  })
  expect(settings.withStored({ 'ksql.max.push.queries': '9' }).get('ksql.max.push.queries')).toBe(3)
  expect(settings.forPlans).toEqual({ 'ksql.streams.processing.guarantee': 'exactly_once_v2' })
  expect(JSON.stringify(settings.list())).not.toContain(':secret')
  const names = settings.list().map(({ name }) => name)
  expect(names).toEqual(names.toSorted())
})

test.each([
  ['ksql.service.id', 'a b'],
  ['consumer.group.id', 'g'],
  ['ksql.max.push.queries', '-1'],
])('the operator cannot set %s=%s', (name, value) => {
  expect(() => parse({ [name]: value })).toThrow(
    expect.objectContaining({ code: 'invalid-property', message: expect.stringContaining(name) }),
  )
})

test.each([
  ['ksql.service.id', 'Only the operator'],
  ['linger.ms', 'Only the operator'],
  ['application.id', 'Only the operator'],
  ['ksql.streams.num.stream.threads', 'Only the operator'],
  ['auto.ofset.reset', 'Did you mean ksql.streams.auto.offset.reset?'],
  ['auto.offset.reset', 'not "true"'],
  ['ksql.query.pull.stream.enabled', 'cannot turn it on'],
])('a request cannot set %s=true', (name, message) => {
  const settings = parse({
    'ksql.properties.overrides.denylist': 'num.stream.threads',
    'ksql.query.pull.stream.enabled': 'false',
  })
  expect(() => settings.withOverrides([[name, 'true']])).toThrow(
    expect.objectContaining({ code: 'invalid-property', message: expect.stringContaining(message) }),
  )
})
