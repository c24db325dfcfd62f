import { refusedSettings } from '@ottla/broker/format'
import { type Admin, type ConfigResource, succeeded } from '@ottla/client'

/**
 * A reason not to migrate a broker: a feature in use that Ottla does not support, or a partition that cannot currently
 * tolerate a broker being down.
 */
export interface Obstacle {
  readonly what: string
  readonly name: string
  readonly why: string
}

/** The admin operations that the check needs. */
export interface AskedAdmin {
  readonly features: Pick<Admin['features'], 'describe'>
  readonly topics: Pick<Admin['topics'], 'list' | 'describe'>
  readonly configs: Pick<Admin['configs'], 'describe'>
  readonly cluster: Pick<Admin['cluster'], 'describe'>
}

/**
 * Returns all obstacles to migrating the next broker. `levels` maps each feature to the highest level that Ottla
 * supports.
 */
export async function obstaclesOf(admin: AskedAdmin, levels: ReadonlyMap<string, number>): Promise<Obstacle[]> {
  return [
    ...(await tooNewFeatures(admin, levels)),
    ...(await tieredTopics(admin)),
    ...(await refusedByBrokers(admin)),
    ...(await missingReplicas(admin)),
  ]
}

async function tooNewFeatures(admin: AskedAdmin, levels: ReadonlyMap<string, number>): Promise<Obstacle[]> {
  const { features } = await admin.features.describe()
  return features.flatMap(({ name, finalized = 0 }) => {
    const highest = levels.get(name) ?? 0
    if (finalized <= highest) return []
    return [
      { what: 'feature', name, why: `the cluster runs at level ${finalized}, and Ottla supports up to ${highest}` },
    ]
  })
}

async function tieredTopics(admin: AskedAdmin): Promise<Obstacle[]> {
  const topics = await admin.topics.list()
  const resources = topics.map(({ name }): ConfigResource => ({ type: 'topic', name }))
  const described = succeeded(await admin.configs.describe(resources, { names: ['remote.storage.enable'] }))
  return described
    .filter(({ settings }) => settings.some(({ value }) => value === 'true'))
    .map(({ resource }) => ({
      what: 'tiered topic',
      name: resource.name,
      why: 'its old records are in remote storage, which Ottla does not read (remote.storage.enable)',
    }))
}

/** Finds settings that would prevent an Ottla broker from starting, such as a Java authorizer or login class. */
async function refusedByBrokers(admin: AskedAdmin): Promise<Obstacle[]> {
  const { brokers } = await admin.cluster.describe()
  const resources = brokers.map(({ id }): ConfigResource => ({ type: 'broker', name: `${id}` }))
  return succeeded(await admin.configs.describe(resources)).flatMap(({ resource, settings }) => {
    const texts = new Map(settings.flatMap(({ name, value }) => (value === null ? [] : [[name, value] as const])))
    return refusedSettings(texts).map(({ name, text, because }) => ({
      what: 'setting',
      name,
      why: `broker ${resource.name} has ${text}: ${because}`,
    }))
  })
}

async function missingReplicas(admin: AskedAdmin): Promise<Obstacle[]> {
  const names = (await admin.topics.list()).map(({ name }) => name)
  return succeeded(await admin.topics.describe(names)).flatMap(({ topic, partitions }) =>
    partitions.flatMap(({ partition, replicas, isr }) => {
      if (isr.length === replicas.length) return []
      const missing = replicas.filter((id) => !isr.includes(id)).join(' and ')
      const why = `broker ${missing} is not in sync; wait for it to catch up before stopping another broker`
      return [{ what: 'partition', name: `${topic}-${partition}`, why }]
    }),
  )
}
