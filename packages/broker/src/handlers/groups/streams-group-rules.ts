import { STREAMS_VERSION } from '@ottla/metadata'
import { KafkaError } from '@ottla/protocol'
import type { OpenServices } from '../../access/broker-services.ts'

/** Throws UNSUPPORTED_VERSION unless streams groups are enabled in both the cluster and this broker. */
export function requireStreamsGroups({ config, metadata }: OpenServices): void {
  const isEnabled = config.groupCoordinatorRebalanceProtocols.some((name) => name === 'streams')
  if (!isEnabled || (metadata.image.features.get(STREAMS_VERSION) ?? 0) < 1) throw new KafkaError('UNSUPPORTED_VERSION')
}

interface Subtopology {
  readonly sourceTopics?: readonly string[]
  readonly repartitionSinkTopics?: readonly string[]
  readonly repartitionSourceTopics?: readonly { readonly name?: string }[]
  readonly stateChangelogTopics?: readonly { readonly name?: string }[]
}

/** Returns every topic in a topology. The caller needs DESCRIBE on each of them. */
export function topicsOfTopology(subtopologies: readonly Subtopology[] | null | undefined): string[] {
  const names = (subtopologies ?? []).flatMap((one) => [
    ...(one.sourceTopics ?? []),
    ...(one.repartitionSinkTopics ?? []),
    ...[...(one.repartitionSourceTopics ?? []), ...(one.stateChangelogTopics ?? [])].map(({ name = '' }) => name),
  ])
  return [...new Set(names)]
}
