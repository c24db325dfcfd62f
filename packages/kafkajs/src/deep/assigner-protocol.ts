import { AssignerProtocol } from '@ottla/client/kafkajs'

/** The encoders of member metadata and assignments, as `kafkajs/src/consumer/assignerProtocol` exports them. */
export const { MemberMetadata, MemberAssignment } = AssignerProtocol
export default AssignerProtocol
