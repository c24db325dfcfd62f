import type { ClientPlatform } from '@ottla/client'
import { NodeDisk } from '@ottla/platform/node'
import { HELPER_SETTINGS } from './helper-settings.ts'
import { type Settings, stringifySettings } from './options.ts'
import { restService } from './rest-service.ts'
import type { TestSql } from './sql-service.ts'

interface Servers {
  readonly bootstrapServers: readonly string[]
  readonly platform: ClientPlatform
  readonly registryUrl: string | undefined
  readonly connectUrl: string | undefined
  readonly sql: TestSql | undefined
}

/** Reads the files of the option `apply`. Their module is imported lazily, because most tests have none. */
export async function readResources(paths: string | readonly string[], variables: Settings | undefined) {
  const { loadApply, loadClient, loadDeclaredSyncs } = await import('./service-libraries.ts')
  const [{ applyChanges, preparePlan, readDeclaration, servicesNeededBy }, { Client }] = await Promise.all([
    loadApply(),
    loadClient(),
  ])
  const declaration = await readDeclaration(new NodeDisk(), [paths].flat(), stringifySettings(variables), process.env)
  return {
    needs: servicesNeededBy(declaration) as string[],
    topics: [...declaration.topics.keys()],
    /** Applies the files, and returns the warnings. */
    async apply({ bootstrapServers, platform, registryUrl, connectUrl, sql }: Servers): Promise<readonly string[]> {
      const client = new Client({ ...HELPER_SETTINGS, bootstrapServers, platform })
      const [registry, connect] = [registryUrl, connectUrl].map((url) => (url === undefined ? url : restService(url)))
      try {
        const kafka = { 'bootstrap.servers': bootstrapServers.join() }
        const databases =
          declaration.syncs.size > 0
            ? (await loadDeclaredSyncs()).createDatabases({ variables: process.env, kafka })
            : undefined
        const services = { client, registry, connect, sql, databases }
        const plan = await preparePlan(services, declaration, { dev: true })
        await applyChanges(services, plan)
        return plan.warnings
      } finally {
        await client.cluster.close()
      }
    },
  }
}
