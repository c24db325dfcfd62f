import { defaultHost } from '@ottla/app-kit/environment'
import { addDefaults } from '@ottla/app-kit/given-settings'
import { addJaasClientLogin } from '@ottla/app-kit/jaas-login'
import type { RunningServer } from '@ottla/app-kit/running-server'
import type { StartContext } from '@ottla/app-kit/serve-app'
import { parseAppSettings } from './app-settings.ts'
import { openSql } from './open-sql.ts'

/** Starts `ottla-sql` with the settings of a `ksql-server.properties`. */
export function startSqlServer({ settings, env, waitForKafka }: StartContext): Promise<RunningServer> {
  addDefaults(settings, [['listeners', `http://${defaultHost(env)}:8088`]])
  addJaasClientLogin(settings, [''], env)
  return openSql(parseAppSettings(settings), waitForKafka)
}
