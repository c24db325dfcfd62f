import { boolean, setting, string } from '@ottla/platform/config'
import { parsePrincipals } from '@ottla/security/acl'

/** Kafka's class name selects the built-in authorizer. A setting never loads code. */
export const STANDARD_AUTHORIZER = 'org.apache.kafka.metadata.authorizer.StandardAuthorizer'

/** A list of principals that semicolons separate. */
export function principals() {
  return string().refine('principals such as User:ann, separated by semicolons', (text) =>
    parsePrincipals(text).every((principal) => principal.includes(':')),
  )
}

/** What each principal may do. */
export const authorizationSettings = {
  'authorizer.class.name': setting(
    string().default(''),
    'read-only',
    `Enforce ACLs with ${STANDARD_AUTHORIZER}. Without an authorizer every client may do everything.`,
    {
      importance: 'low',
      refusal: {
        when: (text) => text !== '' && text !== STANDARD_AUTHORIZER,
        because: `settings load no code, and the only built-in authorizer is ${STANDARD_AUTHORIZER}`,
      },
    },
  ),
  'super.users': setting(
    principals().unset(),
    'read-only',
    'Let these principals do everything, as a list that semicolons separate.',
  ),
  'allow.everyone.if.no.acl.found': setting(
    boolean().default('false'),
    'read-only',
    'Let every client use a resource that no rule covers.',
  ),
}
