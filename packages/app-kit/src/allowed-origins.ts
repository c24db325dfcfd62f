/** The setting in which Kafka's and Confluent's HTTP servers list the web pages that may call them. */
export const ORIGINS_SETTING = 'access.control.allow.origin'

export function parseOrigins(list = ''): string[] {
  return list
    .split(',')
    .map((origin) => origin.trim())
    .filter((origin) => origin !== '')
}
