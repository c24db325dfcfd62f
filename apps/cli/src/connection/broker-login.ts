import { readSettingsFile } from '@ottla/app-kit/settings-file'
import { parseJaasConfig } from '@ottla/security/server'

/**
 * Returns the brokers' login as `user:password`, for a service that has none of its own. HTTP sends a password as it
 * is, so it goes only to this machine, or over TLS.
 */
export function findBrokerLogin(settingsFile: string | undefined, urls: string): string | undefined {
  const jaas = settingsFile && readSettingsFile(settingsFile).entries.get('sasl.jaas.config')
  if (!jaas || !urls.split(',').every(takesLogin)) return undefined
  const { loginModule, options } = parseJaasConfig(jaas)
  const [user, password] = [options.get('username'), options.get('password')]
  return /(Plain|Scram)LoginModule$/.test(loginModule) && user && password ? `${user}:${password}` : undefined
}

function takesLogin(address: string): boolean {
  const url = address.includes('://') ? address : `http://${address}`
  if (!URL.canParse(url)) return false
  const { protocol, hostname, username } = new URL(url)
  return username === '' && (protocol === 'https:' || /^(localhost|127(\.\d+){3}|\[::1\])$/.test(hostname))
}
