import type { SettingProblems, SettingsOf } from '@ottla/connect'
import { z } from 'zod'
import { choice, duration, flag, integer, list, only, parsable, secret, text } from '../settings/setting.ts'
import { tlsSettings } from '../settings/tls.ts'
import { httpUrl } from '../settings/url.ts'

const synchronous = 'Has no effect: each batch is written at once, one request at a time.'
const writeMethod = choice(['INSERT', 'UPSERT'], 'Whether a value replaces its document, or is merged into it.')

export const elasticsearchSettings = {
  'connection.url': z
    .array(parsable('', httpUrl, 'A node.'))
    .min(1)
    .describe('The URLs of the nodes. A retry goes to the next node.'),
  'connection.username': text('', 'The user.'),
  'connection.password': secret('The password.'),
  'connection.compression': flag(false, 'Whether requests are compressed with gzip.'),
  'connection.timeout.ms': duration(1000, 1, 'The longest wait for a connection.'),
  'read.timeout.ms': duration(3000, 1, 'The longest wait for a response.'),
  'max.retries': integer(5, 0, 'The number of times to retry a request before the task fails.'),
  'retry.backoff.ms': duration(100, 0, 'The wait before the first retry. It doubles each time.'),
  'batch.size': integer(2000, 1, 'The maximum number of records in a bulk request.'),
  'bulk.size.bytes': integer(5 * 1024 * 1024, -1, 'The size at which a bulk request is sent; -1 is unlimited.'),
  'max.in.flight.requests': integer(5, 1, synchronous),
  'max.buffered.records': integer(20_000, 1, synchronous),
  'linger.ms': integer(1, 0, synchronous),
  'flush.timeout.ms': integer(180_000, 0, synchronous),
  'flush.synchronously': flag(false, synchronous),
  'max.connection.idle.time.ms': integer(60_000, -1, 'Has no effect: a request on a closed connection is retried.'),
  'type.name': text('', 'Has no effect: indexes have no types since Elasticsearch 7.'),
  'key.ignore': flag(false, 'Whether to use topic+partition+offset as the document ID instead of the key.'),
  'topic.key.ignore': list([], 'The topics for which key.ignore is true.'),
  'schema.ignore': flag(false, 'Whether the server, instead of the connector, infers the mapping of a new index.'),
  'topic.schema.ignore': list([], 'The topics for which schema.ignore is true.'),
  'compact.map.entries': only('true'),
  'write.method': writeMethod,
  'external.version.header': text(
    '',
    "A header that holds the document's version. By default the offset is the version.",
  ),
  'drop.invalid.message': flag(false, 'Whether a record that cannot become a document is skipped.'),
  'behavior.on.null.values': choice(['FAIL', 'IGNORE', 'DELETE'], 'What happens to a tombstone.'),
  'behavior.on.malformed.documents': choice(
    ['FAIL', 'WARN', 'IGNORE'],
    'How to handle a document that the server rejects.',
  ),
  'data.stream.type': only('NONE'),
  'elastic.security.protocol': choice(['PLAINTEXT', 'SSL'], 'Whether the elastic.https.ssl settings are used.'),
  ...tlsSettings('elastic.https.'),
}

/**
 * The settings of Aiven's OpenSearch connector. It began as a fork of Confluent's Elasticsearch connector, and only the
 * settings overridden here differ.
 */
export const openSearchSettings = {
  ...elasticsearchSettings,
  'index.write.method': writeMethod,
  'behavior.on.null.values': choice(['IGNORE', 'FAIL', 'DELETE'], 'What happens to a tombstone.'),
  'behavior.on.version.conflict': only('ignore'),
  'key.ignore.id.strategy': only('topic.partition.offset'),
  'data.stream.enabled': only('false'),
}

export type ElasticsearchSettings = SettingsOf<typeof elasticsearchSettings>

export function elasticsearchProblems(settings: ElasticsearchSettings): SettingProblems {
  const isPlain = settings['connection.url'].some((url) => !url.startsWith('https:'))
  return {
    ...(settings['elastic.security.protocol'] === 'SSL' &&
      isPlain && { 'connection.url': 'connection.url has to be https for SSL' }),
    ...(settings['connection.password'] &&
      !settings['connection.username'] && { 'connection.username': 'connection.password needs connection.username' }),
  }
}
