import type { Action, AuthorizableRequest, Authorizer, Decision } from './authorizer.ts'

/**
 * An authorizer as a single function. Only a return value of `true` allows the action. An async function returns a
 * promise, so it denies every action.
 */
export type AuthorizeFunction = (request: AuthorizableRequest, action: Action) => boolean

/** Adapts the application's authorizer. If the standard authorizer is configured too, both must allow an action. */
export function customAuthorizer(given: Authorizer | AuthorizeFunction, standard: Authorizer | undefined): Authorizer {
  const custom = typeof given === 'function' ? fromFunction(given) : given
  if (standard === undefined) return custom
  return {
    authorize(request, actions) {
      const decisions = custom.authorize(request, actions)
      return standard.authorize(request, actions).map((decision, index) => both(decision, decisions[index]))
    },
    authorizeByResourceType: (...question) =>
      both(standard.authorizeByResourceType(...question), custom.authorizeByResourceType(...question)),
  }
}

function both(first: Decision, second: Decision | undefined): Decision {
  return first === 'ALLOWED' && second === 'ALLOWED' ? 'ALLOWED' : 'DENIED'
}

function fromFunction(isAllowed: AuthorizeFunction): Authorizer {
  return {
    authorize: (request, actions) =>
      actions.map((action) => (isAllowed(request, action) === true ? 'ALLOWED' : 'DENIED')),
    // Always allow this check, because it only decides whether the caller gets a producer id. Each write is still
    // authorized separately.
    authorizeByResourceType: () => 'ALLOWED',
  }
}
