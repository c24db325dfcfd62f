// @module-tag browser
import { workspaceFolder } from '@ottla/rig'
import { expect, test } from 'vitest'
import { readManual } from '../manual/manual-pages.ts'
import SearchIndex from './search-index.ts'

const index = SearchIndex.loadJSON(SearchIndex.serialize(readManual(workspaceFolder()).pages, '/'))
const findTopThree = (query: string) =>
  index
    .search(query)
    .slice(0, 3)
    .map(({ id }) => id)

/** The queries that must find each guide, separated by commas. */
const QUERIES = {
  'broker/topics': 'delete topic, retension, purge a topic, increase partitons, max message size, retention.ms',
  'broker/clusters': 'how do I add a broker, increase replication factor, remove a node, replicaton factor',
  'broker/security': 'ssl, enable mTLS, authentification, permissions, kerberos, rotate certificates',
  'broker/security.html#set-up-oauth': 'oauth broker setup, keycloak, jwks',
  'broker/troubleshooting.html#too-many': 'too many open files, ulimit',
  'schemas/evolution': 'schema evolution, backward compatibility, incompatible schmea',
  'broker/troubleshooting': "can't connect, NOT_ENOUGH_REPLICAS, OffsetOutOfRangeException, advertised.listeners",
  'broker/tuning': 'compression, linger.ms, how many partitions, rack awareness',
  'docs/client/consuming': 'commit offsets manually',
  'docs/client/failures': 'retry failed messages, poison pill',
  'broker/groups': 'reset offsets, delete consumer group',
  'broker/monitor': 'consumer lag, prometheus, grafana dashboards',
  'deploy/kubernetes': 'k8s, helm chart, kuberntes',
  'deploy/containers': 'docker, docker compose',
  'upgrade/index': 'rolling upgrade, downgrade',
  'broker/backup': 'how to back up, restore a backup',
  'broker/quotas': 'rate limit, throttle clients',
  'connect/cdc.': 'postgres cdc',
  'broker/disks': 'disk full',
  'tools/console': 'web ui',
  'concepts/guarantees': 'exactly once, idempotent producer',
  'client/queues': 'dlq, job queue',
  'migrate/from-kafka': 'migrate from kafka',
  'start/quickstart': 'getting started, quicks',
  'packages/testing': 'unit test with jest',
}

test.each(Object.entries(QUERIES).flatMap(([guide, queries]) => queries.split(', ').map((query) => [query, guide])))(
  '"%s" has %s among its first three results',
  (query, guide) => expect(findTopThree(query).join(' ')).toContain(guide),
)

test.each(['retention', 'ssl', 'delete topic', 'quota'])('ranks guides above the reference for "%s"', (query) => {
  expect(findTopThree(query).join(' ')).not.toContain('/reference/')
})

test.each([
  ['min.insync.replicas', '/docs/reference/config.html#row:min-insync-replicas'],
  ['NOT_LEADER_OR_FOLLOWER', '/docs/reference/errors.html#row:not_leader_or_follower'],
  ['error code 19', '/docs/reference/errors.html#row:not_enough_replicas'],
  ['topics create', '/docs/reference/cli/topics.html#ottla-topics-create'],
])('shows the definition of %s first', (query, url) => {
  expect(findTopThree(query)[0]).toBe(url)
})

test.each(['', 'how do I', '(*', 'zzzzqqqq'])('finds nothing for "%s"', (query) => {
  expect(findTopThree(query)).toEqual([])
})

test('escapes the HTML in titles', () => {
  const passages = [{ id: '', title: 'List<T>', titles: ['<b>'], text: '' }]
  const results = SearchIndex.loadJSON(SearchIndex.serialize([{ url: 'a.html', passages }], '/')).search('list')
  expect(results).toMatchObject([{ title: 'List&lt;T>', titles: ['&lt;b>'] }])
})
