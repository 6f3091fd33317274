# The node images of kind and minikube.
ARG VERSION

# The official node, except that it cannot change the settings of the machine.
FROM kindest/node:${VERSION} AS kind-official
COPY node/bin/protect-machine /usr/local/bin/
ENTRYPOINT ["protect-machine", "/usr/local/bin/entrypoint", "/sbin/init"]

FROM cluster-test/debian-node AS stand-in
COPY node/programs /usr/local/bin/
COPY node/cni /opt/cni/bin/
COPY node/images /kind/images/
COPY node/bin /usr/local/bin/
COPY node/units/containerd.service /etc/systemd/system/
COPY node/containerd.toml /etc/containerd/config.toml
ARG PAUSE_IMAGE
RUN sed -i "s#PAUSE_IMAGE#$PAUSE_IMAGE#" /etc/containerd/config.toml \
 && mkdir -p /etc/cni/net.d /etc/kubernetes/manifests \
 && truncate --size 0 /etc/machine-id && rm -f /var/lib/dbus/machine-id
ENV container=docker
# systemd shuts down on this signal.
STOPSIGNAL SIGRTMIN+3
ENTRYPOINT ["protect-machine", "start-node"]

FROM stand-in AS kind-stand-ins
COPY node/units /etc/systemd/system/
COPY node/agents /kind/
COPY node/manifests /kind/manifests/
ARG VERSION
ARG PAUSE_IMAGE
RUN echo "$VERSION" > /kind/version \
 && sed -i "s#PAUSE_IMAGE#$PAUSE_IMAGE#" /kind/manifests/default-cni.yaml \
 && systemctl enable containerd kubelet agent@node-agent agent@network-policies \
 && systemctl disable ssh

# minikube logs in as the user docker, starts containerd, and brings its own kubelet.
FROM stand-in AS minikube
COPY minikube/import-images.conf /etc/systemd/system/containerd.service.d/
RUN useradd --create-home --shell /bin/bash --password '*' docker \
 && install --directory --owner docker ~docker/.ssh \
 && echo 'docker ALL=(ALL) NOPASSWD:ALL' >> /etc/sudoers \
 && echo 'PubkeyAcceptedAlgorithms +ssh-rsa' >> /etc/ssh/sshd_config \
 && ln -s /usr/local/bin/crictl /usr/bin/crictl
# minikube switches this setting off, unless its line has no spaces.
RUN sed -i 's/restrict_oom_score_adj = /restrict_oom_score_adj=/' /etc/containerd/config.toml
