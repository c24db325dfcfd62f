import { boolean, setting, string } from '@ottla/platform/config'
import { parsePrincipals } from '@ottla/security/acl'

/** Kafka's class name selects the built-in authorizer. A setting never loads code. */
export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** The type of a semicolon-separated list of principals. */
export function principals() {
  return string().refine('principals such as User:ann, separated by semicolons', (text) =>
    parsePrincipals(text).every((principal) => principal.includes(':')),
  )
}

/** Authorization settings. */
export const authorizationSettings = {
  'authorizer.class.name': setting(
    string().default(''),
    'read-only',
    `The authorizer. Set it to ${STANDARD_AUTHORIZER} to enforce ACLs. Without an authorizer, every client may do everything.`,
    {
      importance: 'low',
      refusal: {
        when: (text) => text !== '' && text !== STANDARD_AUTHORIZER,
        because: `Ottla loads no Java classes, and the only built-in authorizer is ${STANDARD_AUTHORIZER}`,
      },
    },
  ),
  'super.users': setting(
    principals().unset(),
    'read-only',
    'A semicolon-separated list of principals that are allowed every operation.',
  ),
  'allow.everyone.if.no.acl.found': setting(
    boolean().default('false'),
    'read-only',
    'Whether all clients may access a resource that no ACL covers.',
  ),
}
