import { type Admin, explainDenial, type TopicMetadata, type TopicToCreate } from '@ottla/client'
import { normalizeSetting } from './resource-settings.ts'

/** Lists how an existing topic differs from a request to create it, as in `partitions=3, not 6`. */
export async function findTopicDifferences(admin: Admin, wanted: TopicToCreate): Promise<string[]> {
  const { name, partitions, replicationFactor, configs = {} } = wanted
  const compared: [field: string, current: unknown, wanted: unknown][] = []
  if (partitions !== undefined || replicationFactor !== undefined) {
    const [{ partitions: found }] = (await admin.topics.metadata([name])) as [TopicMetadata]
    compared.push(
      ['partitions', found.length, partitions],
      ['replication-factor', found[0]?.replicas.length, replicationFactor],
    )
  }
  const names = Object.keys(configs)
  const [described] = names.length === 0 ? [] : await admin.configs.describe([{ type: 'topic', name }], { names })
  // The permission to create a topic does not include reading its settings.
  const unknown =
    described?.error &&
    `its settings, which could not be compared (${explainDenial(described.error) ?? described.error.message})`
  for (const one of described === undefined || described.error !== undefined ? [] : described.settings)
    compared.push([one.name, normalizeSetting(one.value ?? '', one), normalizeSetting(configs[one.name] ?? '', one)])
  return compared
    .filter(([, from, to]) => to !== undefined && from !== to)
    .map(([field, from, to]) => `${field}=${from}, not ${to}`)
    .concat(unknown ?? [])
}
