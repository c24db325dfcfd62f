import type { RecordPart } from '../formats/record-part.ts'
import { deleteSubjects, registerRecordPart } from '../formats/registry-schemas.ts'
import { type Cluster, ClusterSandbox, type NewTopic } from './cluster.ts'

/** A change to topics or schemas that a statement needs. */
export type Effect =
  | { readonly kind: 'createTopic'; readonly topic: NewTopic }
  | { readonly kind: 'deleteTopic'; readonly topic: string; readonly deletesSubjects: boolean }
  | { readonly kind: 'registerSchema'; readonly topic: string; readonly part: RecordPart; readonly replaces: boolean }

/** Makes the changes of a prepared command. On a `ClusterSandbox`, it only checks the schemas. */
export async function applyEffects(
  { effects }: { readonly effects: readonly Effect[] },
  cluster: Cluster,
): Promise<void> {
  const dryRun = cluster instanceof ClusterSandbox
  for (const effect of effects) {
    if (effect.kind === 'createTopic') await cluster.createTopic(effect.topic)
    else if (effect.kind === 'registerSchema')
      await registerRecordPart(cluster.registry, effect.topic, effect.part, { replaces: effect.replaces, dryRun })
    else {
      await cluster.deleteTopic(effect.topic)
      if (effect.deletesSubjects && !dryRun) await deleteSubjects(cluster.registry, effect.topic)
    }
  }
}
