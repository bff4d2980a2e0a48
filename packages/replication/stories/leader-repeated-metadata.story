# 3 has caught up, and is proposed.
lead isr=1,2 end=1 hw=1
fetch replica=2 offset=1
fetch replica=3 offset=1
----
propose isr=1,2,3 brokerEpochs=101,102,103 partitionEpoch=0

# Metadata of the same partition epoch is no answer to that, so nothing is proposed beside it.
metadata isr=1,2 partitionEpoch=0
fetch replica=3 offset=1
----
(nothing)
