// @ts-nocheck
import { expect, it } from 'vitest'
import { inferColumns } from '../formats/registry-schemas.ts'
import { MemoryCluster } from '../testing/memory-cluster.ts'
import { planScript } from '../testing/statement-outcomes.ts'
import { ClusterSandbox } from './cluster.ts'
import { applyEffects } from './effects.ts'
import { requireTopic } from './topics.ts'

it('changes topics and schemas only outside a sandbox', async () => {
  const { prepared } = await planScript("CREATE STREAM x (n INT) WITH (KAFKA_TOPIC='x', FORMAT='AVRO', PARTITIONS=3)")
  const drop = (deletesSubjects) => ({ effects: [{ kind: 'deleteTopic', topic: 'x', deletesSubjects }] })
  const cluster = new MemoryCluster()
  const sandbox = new ClusterSandbox(cluster)
  const apply = async (command, target) => {
    await applyEffects(command, target)
    const found = {
      topic: await cluster.describeTopic('x'),
      schema: await inferColumns(cluster.registry, 'x', 'value', { name: 'AVRO' }, {}),
    }
    return Object.keys(found).filter((name) => found[name] !== undefined)
  }
  const { source } = prepared.command.change
  expect(await apply(prepared, sandbox)).toEqual([])
  expect(await requireTopic(source, sandbox)).toEqual({ partitions: 3, replicas: 1 })
  expect(await apply(prepared, cluster)).toEqual(['topic', 'schema'])
  expect(await apply(drop(true), sandbox)).toEqual(['topic', 'schema'])
  await expect(requireTopic(source, sandbox)).rejects.toMatchObject({
    code: 'invalid-topic',
    message: 'The topic x of X no longer exists.',
  })
  expect(await apply(drop(false), cluster)).toEqual(['schema'])
  expect(await apply(drop(true), cluster)).toEqual([])
})

it("a sandbox remembers a new topic's retention, so that a conflict is found before any statement runs", async () => {
  const sandbox = new ClusterSandbox(new MemoryCluster())
  await sandbox.createTopic({ name: 'x', partitions: 1, replicas: 1, configs: { 'retention.ms': '60000' } })
  expect(await sandbox.describeTopic('x')).toEqual({ partitions: 1, replicas: 1, retentionMs: 60_000 })
})
