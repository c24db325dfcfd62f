import { AssignerProtocol } from '@ottla/client/kafkajs'

export const { MemberMetadata, MemberAssignment } = AssignerProtocol
export default AssignerProtocol
