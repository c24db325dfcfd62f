import { type DeleteAclsRequest, type DeleteAclsResponse, deleteAclsApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { enforcesAcls, noAuthorizer, rejectUnknownFilter } from './admin/acl-requests.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles DeleteAcls. The controller removes the ACLs that match the filters, and returns them. */
export const handler = defineNodeHandler<DeleteAclsRequest, DeleteAclsResponse>({
  api: deleteAclsApi,

  handle({ filters }, context) {
    for (const filter of filters) rejectUnknownFilter(filter)
    const { config, controller } = context.access.cluster('ALTER')
    if (!enforcesAcls(config)) return { filterResults: filters.map(() => ({ ...noAuthorizer })) }
    return controller.deleteAcls({ filters }, controllerContext(context))
  },

  failed: ({ filters }, errorCode, _context, errorMessage) => ({
    filterResults: filters.map(() => ({ errorCode, errorMessage })),
  }),
})
