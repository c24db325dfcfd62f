/** Compares plans with those of Kafka 4.3.1, which tools/conformance/drivers/MirrorRecorder.java has recorded. */
import { readFileSync } from 'node:fs'
import { connectorContext, type Properties, parseConfig } from '@ottla/connect'
import { expect, test } from 'vitest'
import { Flow, offsetSyncsPlace } from '../flow.ts'
import { nameFilter } from '../name-filter.ts'
import { checkpointConfig, heartbeatConfig, intervalMsOf, sourceConfig } from '../settings.ts'
import { replicatedTopics } from '../source/replicated-topics.ts'
import { type FlowPlan, planMirrorMaker } from './mirror-plan.ts'

type Line = [settings: Properties, result: Properties | null, names: string[]]

const lines = readFileSync(new URL('./kafka-plans.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n')
const [[file, base, names], ...cases] = lines.map((line) => JSON.parse(line)) as [Line, ...Line[]]

function describeFlow({ source, target, worker, connectors: [properties = {}] }: FlowPlan) {
  const config = parseConfig({ ...sourceConfig, ...checkpointConfig, ...heartbeatConfig }, properties)
  const flow = new Flow(config, connectorContext({ properties }))
  const { side, topic } = offsetSyncsPlace(flow)
  const topics = names.filter(replicatedTopics(flow))
  return Object.entries({
    worker: [worker['group.id'], ...['offset', 'config', 'status'].map((kind) => worker[`${kind}.storage.topic`])].join(
      ' ',
    ),
    aliases: flow.name,
    heartbeats: String(intervalMsOf(config, 'emit.heartbeats') !== undefined),
    ...(config.enabled && {
      topics: topics.map((name) => flow.policy.remoteTopic(name)).join(' '),
      groups: names.filter(nameFilter(config.groups, config['groups.blacklist'] ?? config['groups.exclude'])).join(' '),
      internal: `${side} ${topic} ${flow.policy.checkpointsTopic}`,
      sourceConsumer: flow.settings('source', 'consumer').client['bootstrap.servers'],
      targetAdmin: flow.settings('target', 'admin').client['bootstrap.servers'],
    }),
  }).map(([name, value]) => [`${source}->${target} ${name}`, value])
}

test.each(cases.filter(([, result]) => result !== null))('plans %j as Kafka does', (settings, changes) => {
  const { flows, differences } = planMirrorMaker({ ...file, ...settings })
  const describe = () => Object.fromEntries(flows.flatMap(describeFlow))
  const expected = Object.fromEntries(Object.entries({ ...base, ...changes }).filter(([, value]) => value !== null))
  const text = Object.entries(settings)
    .map((entry) => entry.join('='))
    .join(';')
  if (/blacklist|^a->b.*cluster\.bootstrap|^enabled=true|;b\.offset\.storage/.test(text))
    expect(differences).toHaveLength(1)
  else expect([describe(), differences]).toEqual([expected, []])
})
