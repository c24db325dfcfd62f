import type { SinkContext } from '@ottla/connect'
import { checkedSink } from '../settings/checked.ts'
import {
  type ElasticsearchSettings,
  elasticsearchOriginal,
  elasticsearchProblems,
  elasticsearchSettings,
  openSearchOriginal,
  openSearchSettings,
} from './settings.ts'

const defaults = {
  'safe-v1': {
    'behavior.on.malformed.documents': { value: 'FAIL', risk: 'A rejected document is skipped.', alsoSafe: ['REPORT'] },
    'drop.invalid.message': { value: false, risk: 'A record that cannot become a document is skipped.' },
  },
}

const needs = () => ({ value: 'fields', user: 'A document' }) as const

function applies(settings: ElasticsearchSettings) {
  const { 'behavior.on.null.values': onNull, 'key.ignore': ignoresKey } = settings
  const remedy = ['behavior.on.null.values', ignoresKey ? 'ignore' : 'delete'] as const
  return {
    readsEvents: false,
    skipsDeletesUntil: onNull === 'IGNORE' && !ignoresKey ? remedy : undefined,
    rejectsTombstonesUntil: onNull === 'FAIL' ? remedy : undefined,
  }
}

async function start(settings: ElasticsearchSettings, context: SinkContext) {
  return (await import('./elasticsearch-task.ts')).startElasticsearchSink(settings, context)
}

/** A sink connector that writes each record as a document to the Elasticsearch index for its topic. */
export const elasticsearchSink = checkedSink({
  name: 'io.confluent.connect.elasticsearch.ElasticsearchSinkConnector',
  settings: elasticsearchSettings,
  defaults,
  original: elasticsearchOriginal,
  validate: elasticsearchProblems,
  needs,
  applies,
  start,
})

/** The Elasticsearch sink under the class name and with the defaults of Aiven's OpenSearch connector. */
export const openSearchSink = checkedSink({
  name: 'io.aiven.kafka.connect.opensearch.OpensearchSinkConnector',
  aliases: ['io.aiven.kafka.connect.opensearch.OpenSearchSinkConnector'],
  settings: openSearchSettings,
  defaults,
  original: openSearchOriginal,
  validate: (settings) => elasticsearchProblems(settings),
  needs,
  applies,
  start: (settings, context) =>
    start(settings['index.write.method'] === 'UPSERT' ? { ...settings, 'write.method': 'UPSERT' } : settings, context),
})
