import { readFileSync } from 'node:fs'
import type { SecuredNode } from './secured-platform.ts'

const PAGE = new URL('../../../../docs/broker/teams.md', import.meta.url)

/** Creates the teams and the services' user with the commands of the manual. Returns its settings for the services. */
export async function addTeams(node: SecuredNode, teams: readonly string[]): Promise<Record<string, string>> {
  const page = readFileSync(PAGE, 'utf8')
  const { admin } = await node.logIn('admin')
  for (const user of ['services', ...teams])
    await admin.scramUsers.set([{ user, mechanism: 'SCRAM-SHA-512', password: `${user}-secret` }])
  for (const team of teams)
    for (const [, command] of page.matchAll(/^ottla (acls .*)$/gm))
      await node.ottla(`${command!.replaceAll('shop', team)} --yes`)
  const lines = /```properties\n(.*?)\n```/s.exec(page)![1]!.replace('PASSWORD', 'services-secret').split('\n')
  return Object.fromEntries(lines.map((line) => line.split('=')))
}

/** The settings with which a team's connector logs in to the brokers. */
export function connectorLoginOf(user: string): Record<string, string> {
  const login = `org.apache.kafka.common.security.scram.ScramLoginModule required username="${user}" password="${user}-secret";`
  return Object.fromEntries(
    ['producer', 'consumer', 'admin'].map((client) => [`${client}.override.sasl.jaas.config`, login]),
  )
}
