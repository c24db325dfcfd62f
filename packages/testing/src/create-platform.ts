import type * as Core from '@ottla/platform'
import type * as Node from '@ottla/platform/node'

type Classes = Pick<
  typeof Core & typeof Node,
  'MetricRegistry' | 'NodeDisk' | 'NodeNetwork' | 'NodeRandom' | 'NodeWorkers'
>

/** The parts of a platform that belong to one test. */
export type TestParts = Pick<Core.Platform, 'clock' | 'logger'>

export function createPlatform(classes: Classes, parts: TestParts): Core.Platform {
  return {
    ...parts,
    network: new classes.NodeNetwork(),
    disk: new classes.NodeDisk(),
    random: new classes.NodeRandom(),
    workers: new classes.NodeWorkers(),
    metrics: new classes.MetricRegistry(),
  }
}

/**
 * Creates the platform of a registry, a Connect worker or a SQL server. These are not in the published bundle, so their
 * platform must not come from it either. A package that is imported lazily by name is always the installed one.
 */
export async function createServicePlatform(parts: TestParts): Promise<Core.Platform> {
  const [core, node] = await Promise.all([import('@ottla/platform'), import('@ottla/platform/node')])
  return createPlatform({ ...core, ...node }, parts)
}
