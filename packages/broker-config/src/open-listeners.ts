import { isLoopback } from '@ottla/platform'
import type { SettingTexts } from '@ottla/platform/config'
import { formatListener, hasSasl, type ListenerAddress } from './listeners.ts'
import { UNSECURED_VALIDATOR } from './values/security-classes.ts'

const REMEDY = 'require SASL or client certificates there, or bind them to 127.0.0.1'

export const OPEN_LISTENERS_WARNING = `other machines can use these listeners without authentication: ${REMEDY}; allow.insecure.listeners=true silences this warning, and false prevents the start`

/** Lists the listeners that other machines can use without authentication, as `NAME://host:port`. */
export function openListeners(listeners: readonly ListenerAddress[], texts: SettingTexts): string[] {
  return listeners
    .filter((listener) => !isLoopback(listener.host) && !authenticates(listener, texts))
    .map(formatListener)
}

export function openListenersProblem(open: readonly string[]): string {
  return `allow.insecure.listeners=false, and other machines could use ${open.join(', ')} without authentication: ${REMEDY}`
}

function authenticates({ name, securityProtocol }: ListenerAddress, texts: SettingTexts): boolean {
  const prefix = `listener.name.${name.toLowerCase()}.`
  const settingValue = (setting: string) => (texts.get(prefix + setting) ?? texts.get(setting) ?? '').trim()
  if (!hasSasl(securityProtocol)) return securityProtocol === 'SSL' && settingValue('ssl.client.auth') === 'required'
  // Unsigned OAuth tokens are not authentication: a client can claim to be any user.
  const handler = 'sasl.server.callback.handler.class'
  const isUnsigned =
    (texts.get(`${prefix}oauthbearer.${handler}`)?.trim() ?? settingValue(handler)) === UNSECURED_VALIDATOR
  return !(isUnsigned && settingValue('sasl.enabled.mechanisms').includes('OAUTHBEARER'))
}
