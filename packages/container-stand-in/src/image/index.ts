// What the programs in actorlog's image need, without the engine and its shell.

export {
  randomClusterId,
  type StorageFormat,
  storageFormatOf,
} from '../containers/kafka-storage.ts'
export {
  brokerVariables,
  controllerPorts,
  kafkaDataFolders,
  variableOfSetting,
} from '../decisions/broker-variables.ts'
export {
  IMAGE_HOME,
  keepAdvice,
  LAUNCH_LINE,
  REPLACED_VARIABLE,
  REPORT_FILES,
  REPORT_VARIABLE,
} from '../decisions/image-layout.ts'
export { brokerReadyLines } from '../decisions/ready-lines.ts'
export { brokerObstacle } from '../decisions/replacement.ts'
export { imageScripts, OPEN_FOLDERS, SCRIPT_FOLDERS } from './image-files.ts'
