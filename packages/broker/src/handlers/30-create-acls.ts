import { type CreateAclsRequest, type CreateAclsResponse, createAclsApi } from '@ottla/protocol/messages'
import { defineNodeHandler } from '../server/handler.ts'
import { enforcesAcls, noAuthorizer, rejectUnknownKinds } from './admin/acl-requests.ts'
import { controllerContext } from './controller/controller-context.ts'

/** Handles CreateAcls. The controller validates each ACL and writes it to the metadata log. */
export const handler = defineNodeHandler<CreateAclsRequest, CreateAclsResponse>({
  api: createAclsApi,

  handle({ creations }, context) {
    for (const { resourceType, resourcePatternType: patternType, operation, permissionType } of creations) {
      rejectUnknownKinds({ resourceType, patternType, operation, permissionType })
    }
    const { config, controller } = context.access.cluster('ALTER')
    if (!enforcesAcls(config)) return { results: creations.map(() => ({ ...noAuthorizer })) }
    return controller.createAcls({ creations }, controllerContext(context))
  },

  failed: ({ creations }, errorCode, _context, errorMessage) => ({
    results: creations.map(() => ({ errorCode, errorMessage })),
  }),
})
